#!/bin/sh
# Stands for the commands of a cluster, as far as agents of replicated databases call them: run under the name of each,
# with its state in the folder $FAKE_CLUSTER, for the machine $FAKE_NODE.
state=$FAKE_CLUSTER
given=$*

valueOf() {
  wanted=$1
  shift
  while [ $# -gt 0 ]; do
    [ "$1" = "$wanted" ] && printf %s "$2" && return
    shift
  done
}

valueIn() { sed 's/.*value="\([^"]*\)".*/\1/'; }

name=$(valueOf --name "$@")
case ${0##*/} in
  crm_node)
    case $given in
      *--partition*) cat "$state/members" ;;
      *--list*) cat "$state/nodes" ;;
      *) echo "$FAKE_NODE" ;;
    esac ;;
  crm_attribute) cat "$state/record" 2> /dev/null || exit 105 ;;
  attrd_updater)
    mkdir -p "$state/$name"
    case $given in
      *--query*)
        for file in "$state/$name"/*; do
          [ ! -e "$file" ] || echo "name=\"$name\" host=\"${file##*/}\" value=\"$(cat "$file")\""
        done ;;
      *--delete*) rm -f "$state/$name/$FAKE_NODE" ;;
      *) valueOf --update "$@" > "$state/$$" && mv "$state/$$" "$state/$name/$FAKE_NODE" ;;
    esac ;;
  cibadmin)
    exec 9> "$state/lock"
    flock 9
    case $given in
      *--query*crm_config) cat "$state/options" 2> /dev/null; exit 0 ;;
      *--query*constraints | *--query*resources) cat "$state/$(valueOf --scope "$@")" 2> /dev/null; exit 0 ;;
      *--query*) exit 0 ;;
      *--delete*) rm -f "$state/options"; exit ;;
      *--create*) [ ! -e "$state/record" ] || exit 108 ;;
      *) [ "$(valueOf --xpath "$@" | valueIn)" = "$(cat "$state/record")" ] || exit 105 ;;
    esac
    valueOf --xml-text "$@" | valueIn > "$state/$$" && mv "$state/$$" "$state/record" ;;
esac
