/** A former identity, whose node was removed or whose name was given to another node. */
export interface ReplacedIdentity {
  readonly peerId: string;
  readonly name: string;
  /** Epoch milliseconds. */
  readonly atMs: number;
  /** The operator who removed the node; absent if another node replaced it. */
  readonly removedBy?: string;
}

/** Maximum number of former identities kept. Older ones are treated as unknown peers. */
const MAX_IDENTITIES = 64;

/**
 * The identities of former nodes, newest last. They let the cluster notify a node that it is no longer a member, if it
 * is still running after being replaced or is restarted after being removed.
 */
export class ReplacedIdentities {
  list: readonly ReplacedIdentity[] = [];

  /** Returns whether the host that had a name at that time has since been removed or replaced. */
  isFormerHost(name: string, atMs: number): boolean {
    return this.list.some((each) => each.name === name && each.atMs >= atMs);
  }

  add(replaced: ReplacedIdentity): void {
    this.list = [...this.list.filter(({ peerId }) => peerId !== replaced.peerId), replaced].slice(
      -MAX_IDENTITIES,
    );
  }
}
