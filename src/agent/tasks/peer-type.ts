/** Defines the type that describes another member of the group. */

/** Another member of this member's group, with the address of its server. */
export interface Peer {
  readonly host: string;
  readonly port: number;
  readonly isPrimary: boolean;
}
