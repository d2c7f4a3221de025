# Uses OCRmyPDF if a machine has it, and otherwise searchable-pdf.py. Pages that have more text than a stamp are left as they are.
title: Make scans searchable
about: Adds invisible text to scanned PDFs, so that you can search and copy it
fields:
  scans: { default: '(?i)**/*.{pdf,tif,tiff}', about: 'Which scans, by a pattern' }
  language:
    about: Language
    default: eng
    choices: { eng: English, deu: German, fra: French, spa: Spanish, ita: Italian }
command: ocrmypdf -l {language} --skip-text --rotate-pages --image-dpi 300 ./{file} ./{unique}-searchable.pdf
uses: ocrmypdf[osd,{language}]
each-file: '{scans}'
exclude: ['@eaDir/', '#recycle/', '#snapshot/', '$RECYCLE.BIN/', '$Recycle.Bin/']
skip-results: '*-searchable.pdf'
list-skipped: true
output: '{unique}-searchable.pdf'
verify: true
race: true
