/**
 * Redacts logs and server messages for `kubectl mysql report`, so that the archive holds no statements or
 * rows.
 */
import { redactedLog } from '../mysql/sql/redact.ts';

/**
 * The formats of log lines that a report may include. Any other line may be the rest of a statement, or part
 * of a crash dump, of InnoDB monitor output or of a query log.
 */
const KNOWN_LINES: readonly RegExp[] = [
  /^\d{4}-\S+ \d+ \[(System|ERROR|Warning|Note)\] /,
  // These are the log formats of the pod's scripts and of the agent.
  /^[\d-]{10}T[\d:]{8}Z /,
  /^\{"level":"\w+","time":/,
  // These lines report a crash of mysqld and its stack trace.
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

/** Matches a `message` field in YAML, including the continuation lines over which kubectl has folded it. */
const MESSAGE = /^( *)(?:- | {2})message: (.*(?:\n+\1 {3}.*)*)/gm;

/**
 * Redacts the server messages in kubectl's output: in the `message` fields of YAML, or in every line of other
 * files. The termination messages of pods quote the server.
 *
 * Legacy (data of ab5f151): Events and statuses of that release quote server errors unredacted, so `kubectl
 * mysql report` redacts them.
 */
export const withRedactedMessages = (file: string, text: string): string =>
  file.endsWith('.yaml')
    ? text.replace(MESSAGE, (field, _indent: string, folded: string) => {
        const message = folded.replace(/\n\s*/g, ' ');
        const rest = redactedLog(message);
        return rest === message ? field : `${field.split(':')[0]}: ${JSON.stringify(rest)}`;
      })
    : text.replace(/.+/g, redactedLog);
