/**
 * Counts the words in each text file of a folder across all machines, and prints a table: node count-words.ts FOLDER
 *
 * Replace “wc” with your own program.
 */
import { connect } from 'skein/client';

const [folder = '.'] = process.argv.slice(2);

const skein = await connect();
const job = await skein.submit(['wc', '-w', '{file}'], { cwd: folder, files: '*.txt', name: 'count words' });
let total = 0;
for await (const task of job.results()) {
  if (task.state !== 'succeeded') {
    console.error(`${task.label}: ${(await task.text('stderr')) || task.reason}`);
    process.exitCode = 1;
    continue;
  }
  const words = Number.parseInt(await task.text(), 10);
  total += words;
  console.log(`${words}\t${task.label}\t${task.machine}`);
}
console.log(`${total}\tin all`);
