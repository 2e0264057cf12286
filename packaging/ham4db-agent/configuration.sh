configure() { give agent.json 0640 ham4db-agent; }

unconfigure() { rm -f /etc/ham4db/agent.json /etc/ham4db/agent.env; }
