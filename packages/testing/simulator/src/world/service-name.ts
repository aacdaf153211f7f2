const RENAMED = /-v\d+(?=:|$)/;

/** Returns the service that a resource id controls, ignoring renames: `web-v2` gives `web`. */
export function serviceOf(resource: string): string {
  return resource.includes('-v') ? resource.replace(RENAMED, '') : resource;
}

/** Returns another resource id for the same service. */
export function renamedId(resource: string, version: number): string {
  return `${serviceOf(resource)}-v${version}`;
}
