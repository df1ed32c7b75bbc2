/** How the agent finds that its group is halted, and ends the server. */
import type { StallPort } from '../tasks/stall.ts';
import { readLine } from './files.ts';
import type { Pod } from './pod.ts';

export const stallPort = ({ server, tools, folders }: Pod): StallPort => ({
  async isHalted() {
    const { halted } = server.dialect;
    return halted !== undefined && (await server.value(halted)) === '1';
  },
  async killServer() {
    await tools.run('kill', { tool: 'kill', args: [readLine(folders.run, 'mysqld.pid')] });
  },
});
