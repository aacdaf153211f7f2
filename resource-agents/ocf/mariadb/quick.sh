# Only a completed promotion of another instance matters.
if [ "$1" = notify ]; then
  [ "$OCF_RESKEY_CRM_meta_notify_type $OCF_RESKEY_CRM_meta_notify_operation" = "post promote" ] || exit 0
  [ "${OCF_RESKEY_CRM_meta_notify_promote_uname% }" != "$OCF_RESKEY_CRM_meta_on_node" ] || exit 0
fi
