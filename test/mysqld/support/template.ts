/** Data directories that the processes of one run share, because each takes many seconds to make. The runner names their folder and removes it. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, rename } from 'node:fs/promises';
import { join } from 'node:path';

/** `recipe`: all that the directory depends on, apart from the source. `make` returns a new one. The result must not be changed. */
export async function sharedTemplate(recipe: unknown, make: () => Promise<string>): Promise<string> {
  const folder = process.env.TEST_TEMPLATES;
  if (!folder) return make();
  const template = join(folder, createHash('sha256').update(JSON.stringify(recipe)).digest('hex'));
  if (existsSync(template)) return template;
  const whole = await mkdtemp(`${template}-`);
  await cp(await make(), whole, { recursive: true });
  await rename(whole, template).catch((error: unknown) => {
    // unless another process was quicker
    if (!existsSync(template)) throw error;
  });
  return template;
}
