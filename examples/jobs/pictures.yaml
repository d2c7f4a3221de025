# Needs ImageMagick 6 or 7. trip/a.jpg becomes trip/a-small.webp; pictures are never enlarged.
about: Makes smaller copies of pictures
fields:
  pictures: { default: '(?i)**/*.{jpg,jpeg,png}', about: 'Which pictures, by a pattern' }
  size: { default: 1600, about: Pixels of the longer side }
  format: { default: webp, about: 'webp, jpg, png or avif' }
# ./ and filename:literal keep ImageMagick from interpreting -, @, : and % in names. In a JPEG, transparent parts become white.
command: >-
  convert -define filename:literal=true ./{file} -auto-orient -resize '{size}x{size}>'
  -background white -alpha background ./{unique}-small.{format}
each-file: '{pictures}'
exclude: ['*-small.*', '*-small (from *'] # results of earlier runs
output: '{unique}-small.{format}'
