const EXAMPLES = `
noderoll check
noderoll check w-1 --verbose
noderoll check -l pool=old --to pool=new
noderoll check --context prod-eu -l pool=db --dry-run=server
noderoll check --strict --only-namespace shop --ignore shop/debug  # in CI
noderoll drain w-1
noderoll drain -l rack=3 --dry-run
noderoll drain -l pool=old --to pool=new  # a move
noderoll uncordon w-1
noderoll uncordon -l rack=3 --reboot-wait 0
noderoll init
noderoll init --context prod-eu --file prod-eu.yaml
noderoll init --program proxmox --target https://pve1:8006
noderoll run
noderoll run --reboot --node w-1
noderoll run --task patch --max-unavailable 25%
noderoll run prod-eu.yaml --yes  # in CI
noderoll list
noderoll list prod-eu -o json
noderoll start prod-eu.yaml --watch
noderoll start --pool control
noderoll start -o json | jq .workflowId
noderoll start --limit 1
noderoll start --reboot --skip-node db-1
noderoll undo --watch
noderoll plan          # plan of rollout.yaml
noderoll plan --pool control
noderoll plan --undo
noderoll plan prod-eu  # plan of the running rollout
noderoll status
noderoll status prod-eu
noderoll status -o json | jq .state
noderoll progress prod-eu
noderoll progress prod-eu -o json | jq .nodes
noderoll watch prod-eu                    # Ctrl-C does not stop the rollout
noderoll watch prod-eu | tee rollout.log  # one line for each change
noderoll report prod-eu > ticket.md
noderoll report prod-eu --html > report.html
noderoll pause
noderoll pause prod-eu
noderoll resume prod-eu
noderoll approve prod-eu
noderoll approve prod-eu worker/2/5f3a9c1e --by CHG-1042
noderoll accept prod-eu 5f3a9c1e --reason CHG-1042
noderoll accept prod-eu 5f3a9c1e --reason CHG-1042 --by ada
noderoll cancel prod-eu
noderoll cancel prod-eu --now
noderoll set-max-unavailable prod-eu 25%
noderoll set-max-unavailable 2 --pool worker
noderoll release
noderoll release --take-over 'SERVER/NAMESPACE/ID/RUN'
noderoll validate prod-eu.yaml
noderoll validate -o json > rollout.json
noderoll rehearse libvirt --target qemu:///system --id ID --offering 2cpu-4gib
noderoll rehearse ./driver --id spare --offering large
noderoll schema > rollout.schema.json
noderoll agent --node w-1 --metadata-url http://169.254.169.254
noderoll worker --env prod
NODEROLL_HEALTH_PORT=8080 noderoll worker
source <(noderoll completion bash)  # add to ~/.bashrc
source <(noderoll completion zsh)   # add to ~/.zshrc, after compinit
noderoll completion fish > ~/.config/fish/completions/noderoll.fish
`.split('\n')

/** Returns the examples of a command, for the end of its help. */
export function examplesOf(command: string): string {
  const lines = EXAMPLES.filter((line) => line.includes(`noderoll ${command}`))
  return ['', 'Examples:', ...lines.map((line) => `  ${line}`)].join('\n')
}
