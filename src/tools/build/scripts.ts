import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BUILT_SCRIPTS, scriptsIn } from '../../mysql/scripts.ts';

/** Puts the pods' scripts, without their comments, where a bundle in `folder` reads them. */
export const writeScripts = (root: string, folder: string): void =>
  writeFileSync(join(folder, BUILT_SCRIPTS), JSON.stringify(scriptsIn(join(root, 'src/mysql/scripts'))));
