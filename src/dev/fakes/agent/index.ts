/** The real tasks of the member agent, on modelled servers. */
export { ModelledAgents } from './agents.ts';
export type { AgentContainer, AgentHooks } from './container.ts';
export type { Sinks } from './ports/pod.ts';
export type { AgentStep } from './process.ts';
