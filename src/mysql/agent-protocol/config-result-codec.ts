/**
 * Defines the value in which the agent publishes the result of applying spec.config: `DIGEST OUTCOME DETAIL`.
 */
import { type Codec, oneOf } from './agent-value-codecs.ts';

export interface ConfigReport {
  /** The digest of the spec.config that this report is about. */
  readonly digest: string;
  /**
   * The result of applying the configuration. `restart` means that some settings take effect only in a new
   * pod.
   */
  readonly outcome: 'applied' | 'restart' | 'refused';
  /**
   * Depending on the outcome: mysqld's warnings, the settings that need a restart, or the reason for the
   * refusal.
   */
  readonly detail: string;
}

const outcomes = oneOf('applied', 'restart', 'refused');

export const configReport: Codec<ConfigReport> = {
  write: ({ digest, outcome, detail }) => `${digest} ${outcome} ${detail.replace(/[\\\n]/g, ' ')}`.trimEnd(),
  read(text) {
    const [digest, word = '', ...detail] = text.split(' ');
    const outcome = outcomes.read(word);
    return digest && outcome ? { digest, outcome, detail: detail.join(' ') } : undefined;
  },
};
