/** A row of `pg_replication_slots`. */
export interface Slot {
  readonly name: string;
  readonly physical: boolean;
  readonly temporary: boolean;
  readonly active: boolean;
  /** `restart_lsn` in bytes. Null if the slot retains no WAL or was invalidated. */
  readonly restart: string | null;
  /** Whether the slot keeps vacuum from removing rows. */
  readonly holdsRows: boolean;
  /** Whether this is a logical slot to be synchronized to standbys (PostgreSQL 17 and later). */
  readonly failover: boolean;
  /** Whether the slot was synchronized from a primary. */
  readonly synced: boolean;
}

/** The replication slots of a server, and the settings that govern them. */
export interface SlotStatus {
  readonly all: readonly Slot[];
  /** `max_replication_slots`. */
  readonly capacity: number;
  readonly walLevel: string;
  /** `primary_slot_name`. */
  readonly primarySlot: string;
  /** Redo LSN of the last checkpoint or restartpoint, in bytes. Later WAL is always kept. */
  readonly redo: string;
  /** The agent's value of `max_slot_wal_keep_size`, in megabytes. Null if the agent has not set it. */
  readonly ownLimit: string | null;
  /** Whether the DBA has set `max_slot_wal_keep_size`. Also true if a syntax error may be hiding it. */
  readonly hasDbaLimit: boolean;
  /** Whether `sync_replication_slots` and `hot_standby_feedback` are both on. */
  readonly synchronizes: boolean;
  /** `synchronized_standby_slots`. Null before PostgreSQL 17. */
  readonly awaited: string | null;
  /** Process ID of the slot synchronization worker; 0 if there is none. */
  readonly worker: number;
}

/** A custom setting that mirrors the agent's `max_slot_wal_keep_size`, to tell it from one set with ALTER SYSTEM. */
export const OWN_LIMIT_SETTING = 'holdfast.max_slot_wal_keep_size';

/** Selects the `SlotStatus` as JSON, given `files` (`pg_file_settings`). `to_jsonb` reads columns that are new in 17. */
export const SLOT_STATUS_QUERY = `with limits as (select setting, sourcefile like '%/postgresql.auto.conf'
    and setting in (select setting from files where name = '${OWN_LIMIT_SETTING}') as own
    from files where name = 'max_slot_wal_keep_size')
  select json_build_object(
    'all', (select coalesce(json_agg(json_build_object('name', slot_name, 'physical', slot_type = 'physical',
      'temporary', temporary, 'active', active,
      'restart', case when wal_status <> 'lost' then restart_lsn - '0/0'::pg_lsn || '' end,
      'holdsRows', s.xmin is not null or catalog_xmin is not null,
      'failover', to_jsonb(s) @> '{"failover": true}', 'synced', to_jsonb(s) @> '{"synced": true}')), '[]')
      from pg_replication_slots s),
    'capacity', current_setting('max_replication_slots')::integer,
    'walLevel', current_setting('wal_level'),
    'primarySlot', current_setting('primary_slot_name'),
    'redo', (select redo_lsn - '0/0'::pg_lsn || '' from pg_control_checkpoint()),
    'ownLimit', (select max(setting) from limits where own),
    'hasDbaLimit', exists (select from limits where not own)
      or exists (select from files where name is null and error not like 'parameter %'),
    'synchronizes', current_setting('hot_standby_feedback')::boolean
      and coalesce(current_setting('sync_replication_slots', true)::boolean, false),
    'awaited', current_setting('synchronized_standby_slots', true),
    'worker', coalesce((select min(pid) from pg_stat_activity where backend_type = 'slotsync worker'), 0))`;
