/** Commands for help and hints, in the form in which the user started this one. */
import { IS_PACKAGED } from '../paths.ts';

const INSTALLED = process.env.npm_lifecycle_event === 'npx' ? 'npx mysql-operator' : 'mysql-operator';

export const COMMAND: string = IS_PACKAGED ? INSTALLED : 'npm start';

/** Options may follow. */
export const RESYNC_COMMAND: string = IS_PACKAGED ? `${INSTALLED} resync` : 'npm run resync --';

export const USAGE: string = IS_PACKAGED
  ? `${COMMAND} [options]\n${RESYNC_COMMAND} [--all] [--wake] [--help]`
  : `${COMMAND} -- [options]`;
