/** The author of a request, filled in by the receiving node, which gets the user from the kernel. */
export interface Author {
  /** The peer user of the control socket, plus the login user if the kernel records one. */
  readonly user: string;
  /** The node that received the request. */
  readonly host: string;
  /** The client's description of the request: its command line without secrets. */
  readonly command: string;
}
