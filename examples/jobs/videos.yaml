# Needs FFmpeg 4.3 or later. trip/a.mov becomes trip/a-1080p.mp4; videos are never enlarged.
about: Makes videos that every player and browser shows
fields:
  videos: { default: '(?i)**/*.{mov,mp4,m4v,mkv,avi,webm,mts}', about: 'Which videos, by a pattern' }
  height: { default: 1080, about: Lines of the picture }
  quality: { default: 22, about: From 18 (large files) to 28 (small ones) }
# ./ keeps FFmpeg from interpreting - and : in names. H.264 needs an even width and height.
command: >-
  ffmpeg -nostdin -hide_banner -i ./{file}
  -vf 'scale=iw:min(ih\,{height}):force_original_aspect_ratio=decrease:force_divisible_by=2'
  -c:v libx264 -crf {quality} -pix_fmt yuv420p -c:a aac -movflags +faststart ./{unique}-{height}p.mp4
each-file: '{videos}'
exclude: ['*-[0-9]*[0-9]p.mp4', '*-[0-9]*[0-9]p (from *'] # results of earlier runs
output: '{unique}-{height}p.mp4'
