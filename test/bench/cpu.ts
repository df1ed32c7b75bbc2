import { readFileSync } from 'node:fs';

/** Seconds, by proc_pid_stat(5): of the process, or of the children that it has waited for. */
export function cpuOf(pid: number | undefined, whose: 'own' | 'children' = 'own'): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(whose === 'own' ? 11 : 13);
  return (Number(user) + Number(system)) / 100;
}
