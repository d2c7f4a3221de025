export const split = {
  'split.invalidSize': '“{text}” is not a size for pieces.',
  'split.sizeExamples': 'Use 30s for video and audio, 20pages for PDFs, 10000lines for text, or 100M for any of them.',
  'split.wrongUnit': '{name} cannot be cut by that unit.',
  'split.readAsText': '{name} is read as text because of its extension, so it can be cut only by lines or size.',
  'split.renameStream': 'If it is an MPEG transport stream, give it the extension .mts.',
  'split.notWithEachResult':
    'The step {step} splits its files, so it cannot use or feed each-result. Use gather instead.',
  'split.headerTooLong': 'The header of the table does not end.',
  'split.checkLineEnds': 'Check its quotes, and save it with LF or CRLF line endings.',
  'split.tooManyPieces': 'A file can have at most {max} pieces.',
  'split.useLargerPieces': 'Use larger pieces.',
  'split.notText': '{name} is a binary file or UTF-16 text, and cannot be cut at line ends.',
  'split.joinFailed': 'The results for {name} could not be joined: {reason}',
  'split.cannotJoin': 'The results of the pieces are binary files of a kind that cannot be joined.',
  'split.headerRepeated':
    'The first row of {name} is repeated in every piece. If it is data, use skein split --no-header.',
  'split.headerKeptOnce': 'Every piece’s result started with this line, so it was kept once as the header: {line}',
  'split.noCutPoint':
    '{name} is processed whole: it is short, or has no place where it can be cut without losing frames.',
  'split.notScanned': 'The submission ended before the file was cut into pieces. Submit the job again.',
  'split.usedWhole': '{name} is processed whole, on one machine: {reason}',
  'split.sourceGone':
    'The sound of {path} is needed to join its pieces, but that file was moved or changed. Put it back.',
  'split.trackDropped':
    'Track {index} ({codec}) does not fit this kind of file and was left out. An .mkv file can hold it.',
  'split.installTools':
    'To split files, this machine needs FFmpeg for video and audio, and qpdf for PDFs. Skein gets them if you add --download.',
  'split.needsFiles': '--split needs --each-file, and --output or --stdout.',
  'split.useSplitCommand': 'For one file, see: skein help split',
  'split.notJoinable': 'Pieces of {name} could not be joined.',
  'split.audioSeams': 'In pieces, the sound would have a gap at every seam.',
  'split.moreThanOneTrack': 'It has further tracks, cover art or chapters that pieces would lose.',
  'split.wholeFileOption': 'The option {option} needs the whole file.',
  'split.variableRate':
    'Its frame rate varies, so pieces would repeat or drop other frames. FFmpeg’s -fps_mode passthrough avoids that.',
  'split.interlaced': 'It is interlaced, and deinterlacing needs the neighbouring frames.',
  'split.notInMp4': 'Left out of the MP4 file: {parts}. Keep the original if you need them.',
  'split.tracksUnknown': 'The worker has no working ffprobe, so tracks and tags may have been left out unnoticed.',
  'split.lostVideo': 'further video track ({track})',
  'split.lostSound': 'audio track ({track})',
  'split.lostSubtitles': 'subtitle track ({track})',
  'split.lostAttachment': 'attachment ({track})',
  'split.lostData': 'data track ({track})',
  'split.lostStyling': 'subtitle layout ({track})',
  'split.lostFlags': 'track flag {roles} ({track})',
  'split.pdfStructure':
    'It has bookmarks, links between pages, forms, tags, layers or encryption, which pieces would lose.',
  'split.pdfResultStructure':
    'The command added bookmarks, links, forms, tags, layers or encryption, which joining would lose.',
  'split.notCopied': 'FFmpeg cannot copy these parts of the video: {lost}',
  'split.unlikePieces': 'The results of the pieces do not fit together: one is {one}, and another is {other}.',
  'split.wrongLength': 'A result has a length of {seconds} s instead of {expected} s, so the pieces were not joined.',
  'split.wrongFrames': 'The joined video has {frames} frames instead of {expected}, and was discarded.',
  'split.runWhole': 'Run the command on the whole file, with skein run.',
  'split.seesOnePiece': '{program} sees one piece at a time, so its result may differ from that for the whole input.',
  'split.noMatchFails':
    'A piece with no match will fail. To allow that, follow the search with || true in a shell script.',
  'split.pieceDiscarded': 'its file is processed whole',
} as const;
