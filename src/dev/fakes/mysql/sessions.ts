/** The sessions of applications on one modelled server, as performance_schema counts them. */
export interface Session {
  readonly user: string;
}

export class Sessions {
  readonly open = new Set<Session>();
  /** By user, since the server's start. */
  readonly logins = new Map<string, number>();

  login(user: string): Session {
    const session = { user };
    this.open.add(session);
    this.logins.set(user, (this.logins.get(user) ?? 0) + 1);
    return session;
  }
}
