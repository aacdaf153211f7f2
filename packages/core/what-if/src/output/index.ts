export { formatBlockedCounts, formatClusterStatus, MAINTENANCE_NOTICE } from './cluster-status-text.ts';
export { formatDecisions } from './decision-text.ts';
export { formatAllActionsDot, formatDot } from './dot-text.ts';
export { featureSet, nodeCondition, nodeHealth, nodeLine, nodeListLines, nodeTitle } from './node-list.ts';
export { primitiveLine } from './primitive-line.ts';
export { briefLines, resourceLines, resourceLinesOn } from './resource-list.ts';
export { resourceXml } from './resource-xml.ts';
export { formatScoreLine, formatScores } from './scores-text.ts';
export { attributeLines, failedOperationLines, historyLines } from './status-details-text.ts';
export {
  formatLines,
  formatSection,
  type StatusContext,
  type StatusLine,
  statusLine,
} from './status-line.ts';
export { statusXml } from './status-xml.ts';
export { formatSvg } from './svg-text.ts';
