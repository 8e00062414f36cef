from holdfast_client._entries import BATCH_MAX, KEY_BYTES_MAX, put_batches
from holdfast_client._values import Content, as_json

REQUEST_BYTES_MAX = 3 * 1024 * 1024


def test_keys_that_need_escapes_stay_within_the_limit_of_a_request() -> None:
    contents = {str(number).ljust(KEY_BYTES_MAX, "\x01"): Content(b"", "") for number in range(2 * BATCH_MAX)}

    batches = list(put_batches(contents, None, ()))

    assert [item["key"] for batch in batches for item in batch] == list(contents)
    assert max(len(as_json({"items": batch}).data) for batch in batches) < REQUEST_BYTES_MAX
