/** Runs the real tasks of the member agent against simulated MySQL servers. */
export { ModelledAgents } from './agents.ts';
export type { AgentContainer, AgentHooks } from './container.ts';
export type { Sinks } from './ports/pod.ts';
export type { AgentStep } from './process.ts';
