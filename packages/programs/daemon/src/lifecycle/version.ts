/** The daemon's version. A structure test checks that it matches package.json. */
export const DAEMON_VERSION = '0.14.0';
