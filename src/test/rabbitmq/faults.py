"""Takes the example "rabbitmq" through several faults, one after the other. .ci/run-rabbitmq prepares the working directory."""
import contextlib
import json
import os
import pathlib
import random
import signal
import socket
import socketserver
import struct
import subprocess
import threading
import time

import pika

LOOPBACK = "127.0.0.1"
QUEUE = "orders"
DEAD_LETTER_QUEUE = "orders.dead-letters"
UNPRIVILEGED = {"user": 65534, "group": 65534}  # PostgreSQL refuses to run as root
HOLD_SECONDS = 10  # longer than two attempts to store a message


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex((LOOPBACK, port)) == 0


# These are below the ports of outgoing connections, so that a port stays free while its server restarts.
AMQP_PORT, DISTRIBUTION_PORT, EPMD_PORT, DATABASE_PORT = [
    port for port in random.sample(range(20000, 30000), 20) if not is_listening(port)
][:4]
processes = {}


class Relay(socketserver.StreamRequestHandler):
    """Connects the application to RabbitMQ. Counts the application's answers, and can drop its acknowledgements."""

    METHOD_FRAME = 1
    ACK, REJECT, NACK = (60, 80), (60, 90), (60, 120)  # the class and the method in AMQP 0-9-1

    drops_acknowledgements = False
    acknowledged = dropped = refused = 0

    def handle(self):
        with socket.create_connection((LOOPBACK, AMQP_PORT)) as broker, contextlib.suppress(OSError):
            threading.Thread(target=self.copy_from, args=[broker], daemon=True).start()
            try:
                self.copy_to(broker)
            finally:
                broker.shutdown(socket.SHUT_RDWR)

    def copy_from(self, broker):
        with contextlib.suppress(OSError):
            while data := broker.recv(65536):
                self.request.sendall(data)

    def copy_to(self, broker):
        broker.sendall(self.rfile.read(8))  # the protocol's name and version
        while header := self.rfile.read(7):
            kind, _, size = struct.unpack(">BHI", header)
            payload = self.rfile.read(size + 1)  # with the byte that ends the frame
            method = struct.unpack_from(">HH", payload) if kind == self.METHOD_FRAME else None
            if method == self.ACK and Relay.drops_acknowledgements:
                Relay.dropped += 1
                continue
            broker.sendall(header + payload)
            if method == self.ACK:
                Relay.acknowledged += 1
            elif method in (self.REJECT, self.NACK):
                Relay.refused += 1


def expect(what, actual, expected):
    if actual != expected:
        raise AssertionError(f"{what}: expected {expected}, but got {actual}")


def await_value(what, read, expected):
    deadline = time.monotonic() + 120
    while (actual := read()) != expected and time.monotonic() < deadline:
        for name, process in processes.items():
            expect(f"the exit code of {name}", process.poll(), None)
        time.sleep(0.3)
    expect(what, actual, expected)


# ----- The programs -----


def start(name, *command, **options):
    with open(f"{name}.log", "a") as log:
        processes[name] = subprocess.Popen(command, stdout=log, stderr=log, **options)


def stop(name, how=signal.SIGTERM):
    process = processes.pop(name)
    process.send_signal(how)
    process.wait(60)


def start_broker():
    home = pathlib.Path("rabbitmq").resolve()
    home.mkdir()
    (home / "rabbitmq.conf").write_text(f"listeners.tcp.1 = {LOOPBACK}:{AMQP_PORT}\n")
    environment = os.environ | {
        "HOME": str(home),
        "ERL_EPMD_ADDRESS": LOOPBACK,
        "ERL_EPMD_PORT": str(EPMD_PORT),
        # These also apply to a short-lived node that RabbitMQ starts.
        "ERL_FLAGS": "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
        "RABBITMQ_NODENAME": "rabbit@localhost",
        "RABBITMQ_DIST_PORT": str(DISTRIBUTION_PORT),
        "RABBITMQ_CONFIG_FILE": f"{home}/rabbitmq.conf",
        "RABBITMQ_CONF_ENV_FILE": f"{home}/rabbitmq-env.conf",
        "RABBITMQ_ADVANCED_CONFIG_FILE": f"{home}/advanced.config",
        "RABBITMQ_ENABLED_PLUGINS_FILE": f"{home}/enabled_plugins",
        "RABBITMQ_MNESIA_BASE": f"{home}/data",
        "RABBITMQ_LOG_BASE": str(home),
        "RABBITMQ_LOGS": "-",
    }
    start("epmd", "epmd", env=environment)  # Erlang would start it as a daemon, which outlives the broker.
    await_value("epmd listens", lambda: is_listening(EPMD_PORT), True)
    start("rabbitmq", "rabbitmq-server", env=environment)
    await_value("RabbitMQ listens", lambda: is_listening(AMQP_PORT), True)
    for port in AMQP_PORT, DISTRIBUTION_PORT, EPMD_PORT:
        sockets = subprocess.check_output(["ss", "-Hltn", f"sport = :{port}"], text=True).splitlines()
        expect("the broker's addresses", {row.split()[3] for row in sockets} - {f"[::1]:{port}"}, {f"{LOOPBACK}:{port}"})


def open_queue():
    opened = pika.BlockingConnection(pika.ConnectionParameters(LOOPBACK, AMQP_PORT, heartbeat=0)).channel()
    opened.confirm_delivery()
    opened.queue_declare(QUEUE, durable=True, arguments={
        "x-queue-type": "quorum",
        "x-single-active-consumer": True,
        "x-delivery-limit": 3,
        "x-dead-letter-exchange": "",
        "x-dead-letter-routing-key": DEAD_LETTER_QUEUE,
    })
    return opened


def create_database():
    os.environ.update(PGHOST=LOOPBACK, PGPORT=str(DATABASE_PORT), PGUSER="postgres", PGDATA="data")
    os.mkdir("data")
    os.chown("data", UNPRIVILEGED["user"], UNPRIVILEGED["group"])
    subprocess.check_output(
        ["initdb", "--username=postgres", "--auth=trust", "--no-sync", "--no-locale", "--encoding=UTF8"], **UNPRIVILEGED)


def start_database():
    start("postgres", "postgres", "-h", LOOPBACK, "-k", "", **UNPRIVILEGED)
    await_value("the exit code of pg_isready", lambda: subprocess.call(["pg_isready", "-q"]), 0)


def start_application(release="original"):
    start(
        "application", "java", "-XX:TieredStopAtLevel=1", "-jar", f"{release}/target/rabbitmq-1-exec.jar",
        f"--server.address={LOOPBACK}", "--server.port=0",
        f"--spring.rabbitmq.host={LOOPBACK}", f"--spring.rabbitmq.port={relay.server_address[1]}",
        f"--spring.datasource.url=jdbc:postgresql://{LOOPBACK}:{DATABASE_PORT}/postgres",
        "--spring.datasource.username=postgres")


# ----- Messages and their effects -----

published = 0
expected_effects = []


def query(sql):
    return subprocess.check_output(["psql", "-XAtc", sql], text=True).splitlines()


def publish(body, message_id=None):
    global published
    channel.basic_publish("", QUEUE, body, pika.BasicProperties(
        content_type="application/json", message_id=message_id, headers={"__TypeId__": "com.acme.shop.OrderChanged"}))
    published += 1


def publish_changes(prefix, count, field="status"):
    """Publishes changes of one order, and returns their statuses. Every second one has its id in AMQP's property."""
    statuses = [f"{prefix}-{number}" for number in range(count)]
    for number, status in enumerate(statuses):
        change = {"orderId": "order-1", field: status}
        if number % 2:
            publish(json.dumps(change), message_id=status)
        else:
            publish(json.dumps(change | {"eventId": status}))
    return statuses


def await_effects(statuses):
    """Compares the whole history, so that a second effect of an earlier message is noticed too."""
    expected_effects.extend(statuses)
    await_value("acknowledged messages", lambda: Relay.acknowledged, published)
    expect("messages that were returned to the broker", Relay.refused, 0)
    await_value("effects", lambda: query("select status from order_history order by id"), expected_effects)


def count_queued(queue=QUEUE):
    return channel.queue_declare(queue, passive=True).method.message_count


def expect_application_to_hold(messages):
    """The application must fetch the messages, and neither acknowledge nor return them."""
    await_value("messages that the application has not fetched", count_queued, 0)
    time.sleep(HOLD_SECONDS)
    expect("unacknowledged messages", published - Relay.acknowledged, len(messages))
    expect("messages that were returned to the broker", Relay.refused, 0)


def open_rejections():
    return query("select encode(body, 'escape') from event_receipts_rejection where resolution = 'open'")


# ----- The faults -----

POISON = '{"eventId": "poison", "orderId": '


def backlog_at_first_start_keeps_its_order():
    backlog = publish_changes("backlog", 50)
    hold = pathlib.Path("hold-startup")
    hold.touch()
    start_application()
    expect_application_to_hold(backlog)
    hold.unlink()
    await_effects(backlog)


def kill_between_commit_and_acknowledgement_causes_no_second_effect():
    Relay.drops_acknowledgements = True
    committed = publish_changes("before-kill", 5)
    await_value("dropped acknowledgements", lambda: Relay.dropped, 5)
    stop("application", signal.SIGKILL)
    Relay.drops_acknowledgements = False
    expect("committed receipts", query("select count(*) from event_receipts_receipt"), [str(published)])
    await_value("messages that RabbitMQ has requeued", count_queued, 5)

    later = publish_changes("after-kill", 5)
    start_application()
    await_effects(committed + later)
    await_value("redeliveries", lambda: query("select duplicates from event_receipts_receipt where duplicates > 0"), ["1"] * 5)


def database_outage_keeps_the_order():
    stop("postgres", signal.SIGQUIT)  # without a checkpoint, as in a crash
    waiting = publish_changes("outage", 20)
    expect_application_to_hold(waiting)
    start_database()
    await_effects(waiting)


def poison_message_is_stored_and_blocks_nothing():
    publish(POISON)
    await_effects(publish_changes("after-poison", 2))
    expect("open rejections", open_rejections(), [POISON])


def deployment_repairs_a_changed_payload():
    renamed = publish_changes("renamed", 1, field="state")
    held = publish_changes("unchanged", 1)
    await_effects([])  # The rejected change holds the key of its order.
    expect("open rejections", len(open_rejections()), 2)
    stop("application")
    expect("messages in the queue", count_queued(), 0)

    start_application("repaired")
    await_effects(renamed + held)
    await_value("open rejections", open_rejections, [POISON])
    await_effects(publish_changes("after-repair", 2, field="state"))


def stop_during_a_database_outage_keeps_the_message():
    """The receiver is slow to stop without its database, and the listener container runs until it has stopped."""
    stop("postgres", signal.SIGQUIT)
    waiting = publish_changes("stop-in-outage", 1)
    await_value("messages that the application has not fetched", count_queued, 0)
    processes["application"].send_signal(signal.SIGTERM)
    await_value("consumers of the queue", lambda: channel.queue_declare(QUEUE, passive=True).method.consumer_count, 0)
    # The container has stopped. The application may go on for a minute, trying to write its last statistics.
    stop("application", signal.SIGKILL)
    expect("dead letters", count_queued(DEAD_LETTER_QUEUE), 0)
    await_value("messages that RabbitMQ has requeued", count_queued, 1)

    Relay.refused = 0  # The application may return the message while its container stops.
    start_database()
    start_application("repaired")
    await_effects(waiting)


def graceful_stop_hands_the_queue_over_in_order():
    """This script plays the standby instance. The backlog is larger than what the application prefetches."""
    received = []
    standby = open_queue()
    standby.basic_consume(QUEUE, lambda *message: received.append(json.loads(message[-1])["status"]), auto_ack=True)
    processes["application"].send_signal(signal.SIGSTOP)
    backlog = publish_changes("handover", 1000)
    processes["application"].send_signal(signal.SIGCONT)
    stop("application")

    def has_got_the_rest():
        standby.connection.process_data_events(0.1)
        return backlog[-1] in received and Relay.acknowledged + len(received) >= published

    await_value("the standby has got the remaining messages", has_got_the_rest, True)
    expect("the standby has got the end of the backlog, in order", received == backlog[-len(received):], True)


relay = socketserver.ThreadingTCPServer((LOOPBACK, 0), Relay)
threading.Thread(target=relay.serve_forever, daemon=True).start()
relay.daemon_threads = True
try:
    create_database()
    start_database()
    start_broker()
    channel = open_queue()
    for test in (
        backlog_at_first_start_keeps_its_order,
        kill_between_commit_and_acknowledgement_causes_no_second_effect,
        database_outage_keeps_the_order,
        poison_message_is_stored_and_blocks_nothing,
        deployment_repairs_a_changed_payload,
        stop_during_a_database_outage_keeps_the_message,
        graceful_stop_hands_the_queue_over_in_order,
    ):
        begun = time.monotonic()
        test()
        print(f"passed after {time.monotonic() - begun:.0f} s: {test.__name__}")
except Exception:
    subprocess.call("tail -n 60 *.log | cut -c 1-300", shell=True)
    raise
finally:
    for program in "application", "postgres", "rabbitmq", "epmd":  # PostgreSQL waits for its clients to end.
        if program in processes:
            stop(program, signal.SIGKILL if program == "application" else signal.SIGTERM)
