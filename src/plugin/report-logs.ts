/** What of the servers' messages may go into a report. */
import { redactedLog } from '../mysql/sql/redact.ts';

/** Any other line may continue a statement, or belong to a crash dump, a monitor's output or a query log. */
const KNOWN_LINES: readonly RegExp[] = [
  /^\d{4}-\S+ \d+ \[(System|ERROR|Warning|Note)\] /,
  // the scripts, and the agent
  /^[\d-]{10}T[\d:]{8}Z /,
  /^\{"level":"\w+","time":/,
  // a crash and its stack
  /^[\d:]{8} UTC - mysqld got |^InnoDB: Failing assertion|^ *#\d+ 0x[\da-f]+ |^(\/|mysqld).*\[0x[\da-f]+\]$/,
];

const LEFT_OUT = '[left out: may hold statements or rows]';

export const shareableLog = (log: string): string =>
  log
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => (KNOWN_LINES.some((known) => known.test(line)) ? redactedLog(line) : LEFT_OUT))
    .filter((line, at, lines) => line !== LEFT_OUT || lines[at - 1] !== LEFT_OUT)
    .map((line) => `${line}\n`)
    .join('');

/** A field `message` in YAML, with the lines over which kubectl has folded it. */
const MESSAGE = /^( *)(?:- | {2})message: (.*(?:\n+\1 {3}.*)*)/gm;

/** Termination messages quote the server, and so do the Events and statuses of earlier releases. */
export const withRedactedMessages = (file: string, text: string): string =>
  file.endsWith('.yaml')
    ? text.replace(MESSAGE, (field, _indent: string, folded: string) => {
        const message = folded.replace(/\n\s*/g, ' ');
        const rest = redactedLog(message);
        return rest === message ? field : `${field.split(':')[0]}: ${JSON.stringify(rest)}`;
      })
    : text.replace(/.+/g, redactedLog);
