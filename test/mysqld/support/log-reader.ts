/**
 * Reads the log of a server to its end, in a process of its own, and prints how much memory that took. Its argument is a list in JSON: the Target,
 * and for each dump the GTID set from which on it reads. The first one pays for the code.
 */
import { BinlogDump } from '../../../src/mysql/binlog/stream-from-member.ts';
import { parseGtidSet } from '../../../src/mysql/gtid.ts';

const [target, ...sets] = JSON.parse(process.argv[2] ?? '');
const { signal } = new AbortController();
const runs = [];
for (const have of sets) {
  const dump = new BinlogDump(target, parseGtidSet(have), Number.POSITIVE_INFINITY, signal);
  let bytes = 0;
  for await (const chunk of dump.chunks()) bytes += chunk.length;
  // the most that this process has had so far
  runs.push({ bytes, mib: process.resourceUsage().maxRSS / 1_024 });
}
console.log(JSON.stringify(runs));
