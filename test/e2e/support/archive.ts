/** How far the binary log of a Mysql is archived. */
import { ANNOTATION } from '../../../src/api/names.ts';
import { parseRecord } from '../../../src/backup/status/record.ts';
import type { Story } from './story.ts';

export async function recordOf(at: Story, name: string) {
  const cronJob = await at.get('cronjob', `${name}-backup`);
  return parseRecord(cronJob?.metadata.annotations?.[ANNOTATION.archived]);
}
