# Sourced by benchmarks: what a validator node's log says about its signer. The node needs log_format = "json" and
# log_level = "consensus:debug,*:info".
# shellcheck shell=bash

# Reads a node's log. For each event that begins or ends a wait for the signer, prints its time in ms, "from" or "to", and kind.
signer_events() {
  sed -nE 's/.*"_msg":"(pre(vote|commit) step[:;]|propose step; our turn|committed state).*"ts":"[^T]*T(..):(..):([0-9.]+)Z".*/\3 \4 \5 from \1/p
    s/.*"signed and pushed vote".*"ts":"[^T]*T(..):(..):([0-9.]+)Z".*\((Prevote|Precommit)\).*/\1 \2 \3 to \4/p
    s/.*"_msg":"(failed signing|propose step; failed signing|signed proposal|Received tick).*"ts":"[^T]*T(..):(..):([0-9.]+)Z".*/\2 \3 \4 to \1/p' |
    awk '{ seconds = $1 * 3600 + $2 * 60 + $3
      if (seconds < last - 43200) days++
      last = seconds
      printf "%.6f %s %s\n", (days * 86400 + seconds) * 1000, $4, $5 }'
}

# Reads a node's log, and prints kind and milliseconds of each time that the node waited for its signer: from its decision on a vote or
# proposal to the signature, and after each block for the public key. A vote's own time does not tell: it is that of the first request.
waits() {
  signer_events |
    awk '$2 == "from" { since = $1; asked = $3; next }
      # The next timeout ends only the wait for the public key.
      asked != "" && ($3 == "Received") == (asked == "committed") { print $3, $1 - since; asked = "" }'
}
