# Needs Tesseract with its data for the language. Pages are joined in natural order: 1, 2, 10.
title: Read text in pictures
about: Reads the text in scans, and puts all of it into one file
fields:
  scans: { default: '(?i)**/*.{png,jpg,jpeg,tif,tiff}', about: 'Which scans, by a pattern' }
  language:
    about: Language
    default: eng
    choices: { eng: English, deu: German, fra: French, eng+deu: English and German }
steps:
  read:
    # --psm 1 also reads pages that lie sideways or upside down.
    command: tesseract ./{file} ./{unique} -l {language} --psm 1
    uses: tesseract[osd,{language}]
    each-file: '{scans}'
    exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
    list-skipped: true
    race: true
    output: '{unique}.txt'
    verify: true
    into: texts
  join:
    gather: read
    command: cat -- {results}
    stdout: all.txt
