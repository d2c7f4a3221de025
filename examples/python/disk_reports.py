"""Collects the free disk space of all machines on one of them.

python3 disk_reports.py send desk            on each machine, at any time, even while “desk” is asleep
python3 disk_reports.py collect disks.csv    on “desk”: appends the received reports to a CSV file
"""

import csv
import json
import shutil
import sys
import time

from skein import Skein


def send(machine):
    report = {"at": int(time.time()), "freeBytes": shutil.disk_usage("/").free}
    receipt = skein.ask("mail/send", to=machine, box="disks", body=json.dumps(report))
    print("It is there." if receipt["arrived"] else f"{receipt['reason']} It goes later.")


def collect(path):
    for news in skein.watch("mail/read", box="disks"):
        if news["type"] == "empty":
            break
        if news["type"] == "message":
            report = json.loads(news["body"])
            with open(path, "a", newline="") as table:
                csv.writer(table).writerow([news["from"]["name"], report["at"], report["freeBytes"]])
            # Confirm last: if this program dies earlier, the message is delivered again.
            skein.ask("mail/confirm", id=news["id"])


skein = Skein()
{"send": send, "collect": collect}[sys.argv[1]](sys.argv[2])
