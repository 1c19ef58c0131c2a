# The directory that `raftkms cluster init` wrote, on the machine that runs Ansible. Required.
raftkms_cluster_dir: ""
# The script that the role runs: install or upgrade.
raftkms_action: install
# A .deb or .tar.gz file on the machine that runs Ansible. Required for an upgrade, and for hosts that do not have
# raftkms yet.
raftkms_package: ""
# The validator hosts on which to install a relay, written as ssh destinations. New relays are named val-1, val-2 and so on.
raftkms_relay_hosts: []
# The scripts open their own SSH connections to the hosts in hosts.txt. Set the user, SSH key and jump host here or in
# ~/.ssh/config.
raftkms_ssh: ssh
# Timeout in seconds for each wait for the cluster.
raftkms_wait: 120
# The text of notify.toml, which the role writes on every member and applies with a reload. It contains tokens, so keep it
# in Ansible Vault. If it is empty, the role leaves the members' files as they are.
raftkms_notify: ""
