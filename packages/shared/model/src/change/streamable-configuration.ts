import {
  type RevisionedConfiguration,
  revisionedConfigurationPieces,
  revisionedConfigurationToJson,
} from './revisioned-configuration.ts';

/** A configuration in a response. A large one can be written in chunks so that it does not block the event loop. */
export class StreamableConfiguration {
  readonly state: RevisionedConfiguration;

  constructor(state: RevisionedConfiguration) {
    this.state = state;
  }

  toJSON(): unknown {
    return revisionedConfigurationToJson(this.state);
  }

  /** Yields the JSON in chunks that each take a few milliseconds to produce. */
  pieces(): Generator<string, void> {
    return revisionedConfigurationPieces(this.state);
  }
}
