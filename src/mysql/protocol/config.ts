/** What has become of a spec.config on a member: `DIGEST OUTCOME DETAIL`. */
import { type Codec, oneOf } from './codec.ts';

export interface ConfigReport {
  /** Of that spec.config. */
  readonly digest: string;
  /** `restart`: only a new pod gets all of it. */
  readonly outcome: 'applied' | 'restart' | 'refused';
  /** mysqld's warnings, what needs the restart, or why it is refused. */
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
