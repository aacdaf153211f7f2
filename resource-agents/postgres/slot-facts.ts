/** A row of `pg_replication_slots`. */
export interface Slot {
  readonly name: string;
  readonly physical: boolean;
  readonly temporary: boolean;
  readonly active: boolean;
  /** The oldest WAL position that it retains, in bytes. Null: it retains none, or was invalidated. */
  readonly restart: string | null;
  /** It keeps vacuum from removing rows. */
  readonly holdsRows: boolean;
  /** A logical slot that is to be synchronized to standbys (PostgreSQL 17 and later). */
  readonly failover: boolean;
  /** It was synchronized from a primary. */
  readonly synced: boolean;
}

/** The replication slots of a server, and the settings that govern them. */
export interface SlotFacts {
  readonly all: readonly Slot[];
  /** `max_replication_slots`. */
  readonly capacity: number;
  readonly walLevel: string;
  /** `primary_slot_name`. */
  readonly primarySlot: string;
  /** Redo position of the last checkpoint or restartpoint, in bytes. WAL from there on is kept in any case. */
  readonly redo: string;
  /** The value that the agent gave `max_slot_wal_keep_size`, in megabytes. Null: it is not the agent's. */
  readonly ownLimit: string | null;
  /** The DBA has set `max_slot_wal_keep_size`, to whatever value, or a syntax error in the files may hide that. */
  readonly hasDbaLimit: boolean;
  /** `sync_replication_slots` and `hot_standby_feedback` are both on. */
  readonly synchronizes: boolean;
  /** `synchronized_standby_slots`. Null before PostgreSQL 17. */
  readonly awaited: string | null;
  /** Process ID of the slot synchronization worker; 0 if there is none. */
  readonly worker: number;
}

/** Repeats the agent's `max_slot_wal_keep_size`, which tells it from a value that the DBA set with ALTER SYSTEM. */
export const OWN_LIMIT_SETTING = 'holdfast.max_slot_wal_keep_size';

/** Selects the `SlotFacts` as JSON, given `files` (`pg_file_settings`). `to_jsonb` reads columns that are new in 17. */
export const SLOT_FACTS = `with limits as (select setting, sourcefile like '%/postgresql.auto.conf'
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
