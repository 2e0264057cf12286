configure() {
  getent passwd ham4db >/dev/null || useradd --system --gid ham4db --home-dir /var/lib/ham4db --shell /usr/sbin/nologin ham4db
  [ -d /var/lib/ham4db ] || install -d -m 0700 -o ham4db -g ham4db /var/lib/ham4db
  give ham4db.conf.json 0640 ham4db
  give ham4db.env 0600 root
}

unconfigure() {
  rm -f /etc/ham4db/ham4db.conf.json /etc/ham4db/ham4db.env /etc/ham4db/client.json
  rm -rf /etc/ham4db/authority
  userdel ham4db 2>/dev/null || true
}
