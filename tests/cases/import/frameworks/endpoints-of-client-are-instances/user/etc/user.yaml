Name: user.rpc
ListenOn: :2
