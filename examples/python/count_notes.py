"""Counts the words in files using words_service.py: python3 count_notes.py FILE...

The total is stored in the swarm's key-value store, and a lock lets only one machine update it at a time.
"""

import pathlib
import sys

from skein import Skein

skein = Skein()
with skein.lock("count-notes", waitMs=60_000):
    total = sum(int(skein.call("words", pathlib.Path(name).read_bytes(), timeout=10)) for name in sys.argv[1:])
    skein.put("notes/words", str(total))
    print(total)
