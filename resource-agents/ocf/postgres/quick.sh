# Only promotions matter to the other instances. Whoever is promoted waits for their reports, so the cluster need not.
if [ "$1" = notify ]; then
  [ "$OCF_RESKEY_CRM_meta_notify_operation" = promote ] || exit 0
  case "$OCF_RESKEY_CRM_meta_notify_type $OCF_RESKEY_CRM_meta_notify_promote_uname " in
    "pre "*" $OCF_RESKEY_CRM_meta_on_node "* | "pre $OCF_RESKEY_CRM_meta_on_node "*) exit 0 ;;
  esac
  # The node that was just demoted has no stream to end. As in wakeStoppedPrimary, it only stops waiting for a promotion.
  case "$OCF_RESKEY_CRM_meta_notify_type $OCF_RESKEY_CRM_meta_notify_demote_uname " in
    "pre $OCF_RESKEY_CRM_meta_on_node "*)
      files=$HA_RSCTMP/postgres-$OCF_RESOURCE_INSTANCE
      { read -r pid <"$files-bring-up.pid" && kill -0 "$pid" && true >"$files.wake"; } 2>/dev/null && exit 0 ;;
  esac
  behind=1
fi
