/** Defines the text with which the agent reports that it may not update the role labels. */

/** Returns the text that the agent publishes as `routing` after the API server has rejected its request. */
export const roleLabelErrorMessage = (status: number): string =>
  `gets HTTP ${status} from the API server: see its log`;
