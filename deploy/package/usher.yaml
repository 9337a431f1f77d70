# The configuration of usher.service. Its keys are the flags that `usher serve --help` describes. After a change:
#
#   systemctl restart usher
#
# The unit sets the data directory and the log format itself. USHER_… variables in /etc/usher.env win over this file.

# An address that other machines can reach requires HTTPS and an API key.
listen: 127.0.0.1:8080
