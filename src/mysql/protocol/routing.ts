/** The value `routing` after the API server has refused a member's request. */
export const refusedWith = (status: number): string => `gets HTTP ${status} from the API server: see its log`;
