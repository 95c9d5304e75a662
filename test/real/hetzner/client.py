"""Uses each route of the simulation through Hetzner's own client, and prints what that client has understood."""
import json
import sys
import time

from hcloud import APIException, Client
from hcloud.actions import ActionFailedException

url, token, read_only_token = sys.argv[1:]
client = Client(token, api_endpoint=url, poll_interval=0.05)


def error_of(act):
    try:
        act().wait_until_finished()
    except APIException as error:
        return error.code
    except ActionFailedException as error:
        return f"action: {error.action.error['code']}"


def shut_down():
    server.shutdown().wait_until_finished()
    while client.servers.get_by_id(server.id).status != server.STATUS_OFF:
        time.sleep(0.05)


def state_after(action):
    action.wait_until_finished()
    now = client.servers.get_by_id(server.id)
    return [client.servers.actions.get_by_id(action.id).command, now.status, now.server_type.name, now.primary_disk_size]


def change_to(name, upgrade_disk=False):
    return server.change_type(types[name], upgrade_disk)


servers = client.servers.get_all()
types = {one.name: one for one in client.server_types.get_all()}
server, arm = servers[0], types['cax21']
offer = arm.locations[0]
seen = {
    'servers': len({one.id for one in servers}),
    'server': [server.name, server.location.name, server.locked, server.rescue_enabled, server.iso.name],
    'type': [arm.cores, arm.memory, arm.disk, arm.architecture, arm.storage_type],
    'offer': [offer.location.name, offer.available, offer.deprecation.unavailable_after.year],
    'wrongToken': error_of(lambda: Client('wrong', api_endpoint=url).servers.shutdown(server)),
    'readOnly': error_of(lambda: Client(read_only_token, api_endpoint=url).servers.shutdown(server)),
    'unknownId': error_of(lambda: client.servers.get_by_id(1)),
    'whileRunning': error_of(lambda: change_to('cx33')),
}
shut_down()
seen['otherArchitecture'] = error_of(lambda: change_to('cax21'))
seen['noCapacity'] = error_of(lambda: change_to('cx43'))
seen['changed'] = state_after(change_to('cx33', upgrade_disk=True))
shut_down()
seen['smallerDisk'] = error_of(lambda: change_to('cx23'))
seen['started'] = state_after(server.power_on())
print(json.dumps(seen))
