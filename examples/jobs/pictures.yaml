# Needs ImageMagick 6 or 7. trip/a.jpg becomes trip/a-small.webp; pictures are never enlarged.
title: Shrink photos
about: Makes smaller copies of pictures
fields:
  pictures: { default: '(?i)**/*.{jpg,jpeg,png,heic,heif}', about: 'Which pictures, by a pattern' }
  size:
    about: Size
    default: 1600
    choices: { 800: Small (800 pixels), 1600: Medium (1600 pixels), 2560: Large (2560 pixels) }
  format:
    about: Format
    default: webp
    choices: { webp: WebP (smallest), jpg: JPEG (opens everywhere), png: PNG (lossless) }
# ./ and filename:literal keep ImageMagick from interpreting -, @, : and % in names. In a JPEG, transparent parts become white.
command: >-
  convert -define filename:literal=true ./{file} -auto-orient -resize '{size}x{size}>'
  -background white -alpha background ./{unique}-small.{format}
uses: convert[{format}]
each-file: '{pictures}'
exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
skip-results: '*-small.*'
list-skipped: true
output: '{unique}-small.{format}'
verify: true
expect-smaller: true
race: true
