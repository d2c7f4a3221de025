/** Issues unique sequence numbers, even when several machines ask at once: node next-number.ts invoices */
import { connect } from 'skein/client';

const [series = 'numbers'] = process.argv.slice(2);
const key = `numbers/${series}`;

const skein = await connect();
const number = await skein.lock(key, async () => {
  const next = Number((await skein.get(key)) ?? 0) + 1;
  // The write carries the lock: it fails if this machine has lost the lock meanwhile, for example by sleeping.
  await skein.put(key, String(next));
  return next;
});
console.log(number);
