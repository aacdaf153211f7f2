/** The asker of something. The member that was asked says so: the kernel names the user to it. */
export interface Author {
  /** User at the other end of the control socket, and who logged in as that where the kernel knows. */
  readonly user: string;
  /** The member that was asked. */
  readonly host: string;
  /** The client's own word for what it does: a command line without secrets. */
  readonly command: string;
}
