/** `npm run reference`: regenerates docs/reference, docs/protocols/wire.proto, the API's descriptions, python/skein/_reads.py and examples/python/skein.py from the code. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describeAsProto } from '../../src-main/wire/composite-codecs.ts';
import { journalRecord } from '../../src-main/wire/journal-records.ts';
import { nodeMessage } from '../../src-main/wire/message-codecs.ts';
import { apiDescriptionsFile, renderApiDescriptions } from './api-descriptions.ts';
import { referenceFolder, renderReference } from './pages.ts';
import { pythonReadsFile, renderPythonReads } from './python-reads.ts';
import { pythonSingleFile, renderPythonSingleFile } from './python-single-file.ts';

const pages = await renderReference();
for (const [name, text] of pages) await writeFile(join(referenceFolder, name), text);
await writeFile(join(referenceFolder, '..', 'protocols', 'wire.proto'), describeAsProto(nodeMessage, journalRecord));
await writeFile(pythonReadsFile, renderPythonReads());
await writeFile(pythonSingleFile, renderPythonSingleFile());
await writeFile(apiDescriptionsFile, renderApiDescriptions());
