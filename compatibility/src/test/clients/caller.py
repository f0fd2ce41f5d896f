"""Uses every operation of Payments.java through a generated client."""
import datetime
import json
import pathlib

# sample retry begins
import time
import uuid

import urllib3
from openapi_client import ApiClient, ApiException, CommandsApi, Configuration, Pay


def once(command, key, **arguments):
    """Repeats a command until it has a definite result. Every attempt has the same key."""
    deadline = time.monotonic() + 120  # far less than the time for which keys are retained
    while True:
        try:
            return command(idempotency_key=key, _request_timeout=15.0, **arguments)
        except (ApiException, urllib3.exceptions.HTTPError) as error:
            definite = isinstance(error, ApiException) and error.status not in (0, 502, 503, 504)
            if definite or time.monotonic() > deadline:
                raise  # After the deadline, the outcome is unknown. Keep the key for a later attempt.
        time.sleep(1)


commands = CommandsApi(ApiClient(Configuration(access_token="billing")))
receipt = once(commands.pay, str(uuid.uuid4()), pay=Pay(payer="first", amount=10))
# sample retry ends

from openapi_client import QueriesApi, models

queries = QueriesApi(commands.api_client)


def failure(call):
    try:
        call()
    except ApiException as error:
        return error
    raise AssertionError("The call has succeeded.")


assert receipt.amount == "10"
assert commands.pay2("a/b+c 5% é", models.PayBody(amount=1)).payer == "a/b+c 5% é"
assert commands.reset(body={}) is None
assert queries.stored() is None
stored = commands.store(models.Store.from_json(pathlib.Path("everything.json").read_text()))
assert stored == queries.stored_by_post(body={})
assert stored.numbers.wide == "9007199254740993"
assert stored.times.instant.microsecond == 1
assert stored.figure.actual_instance.parts[1].actual_instance.size == "1.5"

assert queries.draw(origin=json.dumps({"x": 1, "y": 2})).actual_instance.y == 2
blank = models.Figure(models.FigureBlank(type="Blank"))
assert queries.draw_by_post(models.Draw(origin=models.Point(x=1, y=2), figure=blank)) == blank

rejected = failure(lambda: commands.pay(Pay(payer="a", amount=2**61)))
assert rejected.status == 409 and rejected.data.rejection.actual_instance.limit == str(2**60)

tag = queries.total_with_http_info(wait=0).headers["ETag"]
assert failure(lambda: queries.total(wait=1, if_none_match=tag)).status == 304
events = queries.total_events_without_preload_content(_request_timeout=30.0)
assert commands.ship(wait=1, body={}) is None
order = models.Order(payer="ABC", amounts={"1": 5})
assert failure(lambda: commands.order(idempotency_key="order", wait=0, order=order)).status == 504
assert any(b'data: "5"' in line for line in events)
events.close()
assert queries.total(wait=4, if_none_match=tag) == "5"
assert commands.ship(wait=4, body={}).payer == "ABC"
assert commands.order(idempotency_key="order", wait=4, order=order) is True
assert queries.shipped(count=1, wait=4) is True
now = datetime.datetime.now(datetime.timezone.utc)
assert [each.amount for each in queries.receipts(payer="ABC", least=5, before=now, without=[1, 2])] == ["5"]

# The test kills the leader, and creates the file when later payments have arrived. Then each is sent again.
count = 0
while not pathlib.Path("stop").exists():
    count += 1
    assert once(commands.pay, f"pay-{count}", pay=Pay(payer="load", amount=count)).amount == str(count)
for number in range(1, count + 1):
    assert once(commands.pay, f"pay-{number}", pay=Pay(payer="load", amount=number)).amount == str(number)
print("paid", count)
