"""Adds invisible text to a scan with Tesseract, for swarms without OCRmyPDF. Takes the options of searchable-scans.yaml."""

import argparse
import pathlib
import re
import subprocess
import sys
import tempfile

import pypdfium2

DPI = 300
PIXELS_MAX = 100_000_000
STAMP_CHARS_MAX = 200
# As in OCRmyPDF. Below it, Tesseract often mistakes the orientation.
CONFIDENCE_MIN = 14
# conda-forge's build for Windows does not find the config file "pdf", and then succeeds without a PDF.
AS_PDF = ("-c", "tessedit_create_pdf=1")


def run(*command, succeeds=(0,)):
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, errors="replace")
    if done.returncode not in succeeds:
        sys.exit(done.stderr.strip() or f"{command[0]} failed")
    return done.stdout


def render(page, path, turn=0):
    """Writes the page as a grey picture, and returns its resolution."""
    width, height = page.get_size()
    dpi = max(1, min(DPI, int(72 * (PIXELS_MAX / (width * height)) ** 0.5)))
    bitmap = page.render(scale=dpi / 72, rotation=turn, grayscale=True)
    pixels = memoryview(bitmap.buffer).cast("B")
    rows = (pixels[row * bitmap.stride :][: bitmap.width] for row in range(bitmap.height))
    path.write_bytes(b"P5 %d %d 255\n" % (bitmap.width, bitmap.height) + b"".join(rows))
    return dpi


def upright_turn(picture, dpi):
    # Tesseract fails on a page with too little text to tell.
    report = run("tesseract", picture, "-", "--psm", 0, "--dpi", dpi, succeeds=(0, 1))
    found = re.search(r"Rotate: (\d+)\s+Orientation confidence: ([\d.]+)", report)
    return int(found[1]) if found and float(found[2]) >= CONFIDENCE_MIN else 0


def is_searchable(page):
    """A scan with only a stamp or a footer as text is not. Invisible text is that of an earlier recognition."""
    chars, raw = page.get_textpage().count_chars(), pypdfium2.raw
    if chars == 0 or chars > STAMP_CHARS_MAX:
        return chars > 0
    modes = (raw.FPDFTextObj_GetTextRenderMode(text) for text in page.get_objects([raw.FPDF_PAGEOBJ_TEXT]))
    return raw.FPDF_TEXTRENDERMODE_INVISIBLE in modes or not any(True for _ in page.get_objects([raw.FPDF_PAGEOBJ_IMAGE]))


def add_text(source, target, options, folder):
    try:
        document = pypdfium2.PdfDocument(source)
    except pypdfium2.PdfiumError as error:
        sys.exit(f"{source} could not be read: {error}")
    if pypdfium2.raw.FPDF_GetSignatureCount(document) > 0:
        sys.exit(f"{source} is signed, and adding text would invalidate the signature")
    picture, layers, numbers, turns = folder / "page.pgm", pypdfium2.PdfDocument.new(), [], []
    for number, page in enumerate(document, 1):
        if options.skip_text and is_searchable(page):
            continue
        dpi = render(page, picture)
        turn = upright_turn(picture, dpi) if options.rotate_pages else 0
        if turn:
            render(page, picture, turn)
            turns.append(f"--rotate=+{turn}:{number}")
        run("tesseract", picture, folder / "text", "-l", options.language, "--psm", 1, "--dpi", dpi, "-c", "textonly_pdf=1", *AS_PDF)
        layers.import_pages(pypdfium2.PdfDocument((folder / "text.pdf").read_bytes()))
        numbers.append(str(number))
    # qpdf keeps everything else as it is. Its exit code 3 means warnings.
    turned, arguments = folder / "turned.pdf", folder / "arguments"
    arguments.write_text("".join(f"{turn}\n" for turn in turns))
    run("qpdf", source, f"@{arguments}", turned if numbers else target, succeeds=(0, 3))
    if numbers:
        layers.save(folder / "layers.pdf")
        arguments.write_text(f"--to={','.join(numbers)}\n")
        run("qpdf", turned, "--overlay", folder / "layers.pdf", f"@{arguments}", "--", target, succeeds=(0, 3))


parser = argparse.ArgumentParser(prog="searchable-pdf")
parser.add_argument("-l", "--language", default="eng")
parser.add_argument("--skip-text", action="store_true")
parser.add_argument("--rotate-pages", action="store_true")
parser.add_argument("--image-dpi", help="ignored: Tesseract takes it from the picture, or estimates it")
parser.add_argument("source")
parser.add_argument("target")
options = parser.parse_args()
with tempfile.TemporaryDirectory() as name:
    if options.source.lower().endswith(".pdf"):
        add_text(options.source, options.target, options, pathlib.Path(name))
    else:
        run("tesseract", options.source, options.target.removesuffix(".pdf"), "-l", options.language, "--psm", 1, *AS_PDF)
