/** @holdfast/executor/host: the system calls and packets that the daemon and the agents share. */

export { arpDestination, arpRequest, arpSender } from './arp-packets.ts';
export { httpProblem, httpStatus } from './http-status.ts';
export { isExecutable } from './is-executable.ts';
export { isReplaceable, unsafeForRoot } from './is-replaceable.ts';
export {
  type FilterInstruction,
  interfaceIndex,
  limitSegments,
  RawSocket,
  SocketError,
} from './raw-socket.ts';
export {
  checkHttp,
  checkTcp,
  type Endpoint,
  invalidCheckIn,
  parseEndpoint,
  problemToReport,
  serviceProblem,
  unsafeCheck,
} from './service-checks.ts';
