export function isFenceDevice({ agent }: { readonly agent: string }): boolean {
  return agent.startsWith('stonith:');
}

/** Returns the resource of a clone instance, such as `web` for `web:1`. */
export function withoutInstance(id: string): string {
  return id.replace(/:\d+$/, '');
}
