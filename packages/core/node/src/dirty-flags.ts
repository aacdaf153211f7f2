/** Dirty flags that record whether the node's components need to be advanced again. */
export class DirtyFlags {
  /** Whether something has changed since the components were last advanced. */
  dirty = true;
  /** Whether the components already know that this node has the authority to start resources. */
  knowsAuthority = false;

  /** Sets `dirty` if the extended lease may give the node authority. On an idle node nothing else would set it. */
  leaseExtended(): void {
    if (!this.knowsAuthority) this.dirty = true;
  }
}
