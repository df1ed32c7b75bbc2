/** Runs the real tasks of the member agent against simulated MySQL servers. */
export { SimulatedAgentManager } from './agent-manager.ts';
export type { AgentContainer, AgentHooks } from './container.ts';
export type { Sinks } from './ports/agent-pod-interface.ts';
export type { AgentStep } from './simulated-agent-process.ts';
