"""Formats the results as Markdown: the comparison with its targets, and the phases of each failover."""
import collections, statistics

# `limit` gives the bound of Holdfast's median from the peer's median, or is a number. `at_least` makes it a minimum.
# `judged` names another figure to which the target applies.
Row = collections.namedtuple('Row', 'label figure unit peer target limit at_least judged',
                             defaults=('pacemaker', '', None, False, None))


def ratio_row(label, figure, unit, ratio, peer='pacemaker', at_least=False):
    return Row(label, figure, unit, peer, '%s %g' % ('≥' if at_least else '≤', ratio), lambda theirs: ratio * theirs, at_least)


def crash_row(label, case, after_ms):
    return Row(label, 'crash.%s.outage' % case, 'ms', 'pacemaker', 'detection + %d ms' % after_ms, after_ms,
               judged='crash.%s.after_detection' % case)


ROWS = [
    crash_row('A follower is lost', 'follower', 100),
    crash_row('The same node is lost again after it rejoined', 'again', 100),
    crash_row('The leader is lost', 'leader', 150),
    ratio_row('300 ms detection: a follower is lost', 'subsecond.follower.outage', 'ms', 1.3, 'keepalived'),
    ratio_row('300 ms detection: the leader is lost', 'subsecond.leader.outage', 'ms', 1.3, 'keepalived'),
    Row('300 ms detection: two holders in a 2 s partition', 'subsecond.partition.overlap', 'ms', 'keepalived', '0', 0),
    Row('300 ms detection: false detections on a busy host', 'busy-host.detections', '', None, '0', 0),
    Row('300 ms detection: false detections while 2,000 resources are loaded', 'large-change.detections', '', None, '0', 0),
    Row('Outage of a planned move', 'move.outage', 'ms', 'pacemaker', '50 ms', 50),
    ratio_row('Cold start to the first resource', 'cold.first_resource', 'ms', 0.08),
    ratio_row('Durable writes per second, 1 client', 'writes.1_client', '', 6, at_least=True),
    ratio_row('Durable writes per second, 4 clients', 'writes.4_clients', '', 10, at_least=True),
    ratio_row('Start of 100 resources', 'batch.all_started', 'ms', 0.15),
    ratio_row('Memory of a node, no resources', 'idle.0.memory', 'MiB', 0.7),
    ratio_row('Memory of a node, 100 resources', 'idle.100.memory', 'MiB', 0.7),
    ratio_row('CPU time per minute, no resources', 'idle.0.cpu', 'ms', 0.5),
    Row('CPU time per minute, 100 resources', 'idle.100.cpu', 'ms'),
    ratio_row('CPU time of `holdfast status` and `crm_mon -1`', 'status.cpu', 'ms', 2),
]
FAILOVERS = [('A follower', 'crash.follower'), ('The same node again', 'crash.again'), ('The leader', 'crash.leader'),
             ('300 ms: a follower', 'subsecond.follower'), ('300 ms: the leader', 'subsecond.leader')]
PHASES = ['detection', 'decision', 'fencing', 'start', 'reply', 'after_detection']


def markdown(header, lines):
    rule = ['---'] + ['---:'] * (len(header) - 1)
    return ''.join('| %s |\n' % ' | '.join(cells) for cells in [header, rule, *lines]) if lines else ''


def median_and_worst(values, unit='', at_least=False):
    if not values: return ''
    text = '{:,.0f}'.format(statistics.median(values))
    if len(values) > 1: text += ' ({:,.0f})'.format(min(values) if at_least else max(values))
    return ('%s %s' % (text, unit)).strip()


def verdict(row, results, theirs):
    values = results['holdfast'].get(row.judged or row.figure)
    if row.limit is None or not values or (callable(row.limit) and not theirs): return ''
    limit = row.limit(statistics.median(theirs)) if callable(row.limit) else row.limit
    # A target of zero is a guarantee, so every repetition must meet it.
    value = max(values) if limit == 0 else statistics.median(values)
    return 'yes' if (value >= limit if row.at_least else value <= limit) else '**no**'


def comparison(results):
    lines = []
    for row in ROWS:
        ours, theirs = results['holdfast'].get(row.figure), results.get(row.peer, {}).get(row.figure)
        if not ours and not theirs: continue
        has_ratio = ours and theirs and statistics.median(theirs)
        ratio = '%.2f' % (statistics.median(ours) / statistics.median(theirs)) if has_ratio else ''
        peer = median_and_worst(theirs, row.unit, row.at_least)
        cells = [median_and_worst(ours, row.unit, row.at_least), *(peer if row.peer == name else '' for name in ('pacemaker', 'keepalived'))]
        lines.append([row.label, *cells, ratio, row.target, verdict(row, results, theirs)])
    return markdown(['measure', 'Holdfast', 'Pacemaker', 'keepalived', 'ratio', 'target', 'met'], lines)


def phases(results):
    ours = results['holdfast']
    lines = [[label, *(median_and_worst(ours['%s.%s' % (case, phase)]) for phase in PHASES)]
             for label, case in FAILOVERS if case + '.detection' in ours]
    return markdown(['lost node', *(phase.replace('_', ' ') for phase in PHASES)], lines)


def other_figures(results):
    shown = {row.figure for row in ROWS} | {'%s.%s' % (case, phase) for _, case in FAILOVERS for phase in PHASES}
    names = sorted({name for side in results.values() for name in side} - shown)
    return markdown(['figure', *results], [[name, *(median_and_worst(side.get(name)) for side in results.values())] for name in names])


def tables(results):
    return '\n'.join(filter(None, [comparison(results), phases(results), other_figures(results)]))
