import type { LocationConstraint } from '@holdfast/model';

/** Subject of a location: one resource, or all whose ids match. */
export type LocationSubject = Pick<LocationConstraint, 'resource' | 'pattern'>;

/** `ID`, `%ID`, `resource%ID` or `regexp%PATTERN`. */
export function subjectOf(written: string): LocationSubject {
  const pattern = /^regexp%(.*)$/s.exec(written)?.[1];
  return pattern === undefined ? { resource: written.replace(/^(resource)?%/, '') } : { pattern };
}

/** The subject as part of an id. */
export function idPart({ resource, pattern = '' }: LocationSubject): string {
  return resource ?? pattern.replace(/[^\w.-]/g, '');
}
